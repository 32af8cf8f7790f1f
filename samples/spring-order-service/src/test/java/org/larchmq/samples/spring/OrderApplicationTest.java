package org.larchmq.samples.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Makes the requests of the README. */
@Timeout(180)
@Tag("slow")
class OrderApplicationTest {
    private final HttpClient http = HttpClient.newHttpClient();

    @AutoClose
    private final ConfigurableApplicationContext application =
            SpringApplication.run(OrderApplication.class, "--server.port=0", "--larchmq.health.timeout=60s");

    private HttpResponse<String> request(String method, String path) throws Exception {
        URI uri =
                URI.create("http://127.0.0.1:" + application.getEnvironment().getProperty("local.server.port") + path);
        return http.send(
                HttpRequest.newBuilder(uri)
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private String history(int order) throws Exception {
        return request("GET", "/orders/" + order).body();
    }

    @Test
    void ordersAreShippedRejectedOrDeadLettered() throws Exception {
        assertThat(request("POST", "/orders/2?quantity=0").statusCode()).isEqualTo(400);
        assertThat(request("POST", "/orders/3?quantity=500").statusCode()).isEqualTo(201);
        assertThat(request("POST", "/orders/1?quantity=3").statusCode()).isEqualTo(201);
        assertThat(request("POST", "/orders/1?quantity=3").statusCode()).isEqualTo(409);

        await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            assertThat(history(1))
                    .containsSubsequence("placed", "created", "paid", "shipped")
                    .contains("reminder");
            assertThat(history(3)).contains("Cannot ship order 3", "Only 100 in stock");
        });
        assertThat(history(2)).isEqualTo("[]");
        assertThat(history(3)).doesNotContain("shipped");
        assertThat(application.getBean(History.class).of(1).stream()
                        .map(History.Event::traceId)
                        .distinct())
                .singleElement()
                .asString()
                .hasSize(32);
        assertThat(request("GET", "/actuator/health/jms").body()).contains("UP", "LarchMQ");
        assertThat(application.containsBean("jmsHealthContributor"))
                .as("Boot's blocking indicator")
                .isFalse();
    }
}

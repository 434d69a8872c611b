import reactor.netty.http.client.HttpClient;
import reactor.netty.http.server.HttpServer;

public class Library {
    public static void main(String[] arguments) {
        var server = HttpServer.create()
                .host("127.0.0.1")
                .port(0)
                .route(routes -> routes.get("/", (request, response) -> response.sendString(reactor.core.publisher.Mono.just("works"))))
                .bindNow();
        System.out.println(HttpClient.create()
                .get()
                .uri("http://127.0.0.1:" + server.port() + "/")
                .responseContent()
                .aggregate()
                .asString()
                .block());
        server.disposeNow();
    }
}

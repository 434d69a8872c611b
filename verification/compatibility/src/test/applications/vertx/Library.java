import io.vertx.core.Vertx;

public class Library {
    public static void main(String[] arguments) {
        Vertx vertx = Vertx.vertx();
        vertx.createHttpServer()
                .requestHandler(request -> request.response().end())
                .listen(0, "127.0.0.1")
                .onSuccess(server -> System.out.println("works"))
                .onFailure(Throwable::printStackTrace)
                .onComplete(done -> vertx.close());
    }
}

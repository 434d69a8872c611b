import io.grpc.netty.NettyServerBuilder;
import java.net.InetSocketAddress;

public class Library {
    public static void main(String[] arguments) throws Exception {
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .build()
                .start()
                .shutdown()
                .awaitTermination();
        System.out.println("works");
    }
}

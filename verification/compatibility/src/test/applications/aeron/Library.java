import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;

public class Library {
    public static void main(String[] arguments) {
        MediaDriver.Context context = new MediaDriver.Context()
                .aeronDirectoryName(arguments[0] + "-aeron")
                .threadingMode(ThreadingMode.SHARED);
        try (MediaDriver driver = MediaDriver.launch(context)) {
            System.out.println("works");
        }
    }
}

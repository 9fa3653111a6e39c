import java.io.FileOutputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;

public class Client {
  static void save() throws Exception {
    FileOutputStream file = new FileOutputStream("/data/a.tmp");
    file.write("one".getBytes()); // write
    file.getFD().sync(); // sync
    Files.move(Path.of("/data/a.tmp"), Path.of("/data/a")); // rename
  }

  public static void main(String[] arguments) throws Exception {
    Thread.sleep(1000);
    save();
    new URL("http://peer/").openStream().close(); // send
    Thread.sleep(100000); // wait
  }
}

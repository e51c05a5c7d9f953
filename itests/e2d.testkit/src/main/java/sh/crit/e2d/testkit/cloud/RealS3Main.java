package sh.crit.e2d.testkit.cloud;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import org.gaul.s3proxy.S3Proxy;
import org.gaul.s3proxy.auth.AuthenticationType;
import org.gaul.s3proxy.nio2blob.FilesystemNio2BlobStore;

/** An S3 server over a directory, whose folders are buckets; ends with who started it. */
final class RealS3Main {
  private RealS3Main() {}

  /** Says its port. Arguments: the directory, key and secret. */
  public static void main(String[] arguments) throws Exception {
    PrintStream parent = to(FileDescriptor.out);
    // Nobody reads on after the port, and a full pipe would stop the server.
    System.setOut(to(FileDescriptor.err));
    S3Proxy server =
        S3Proxy.builder()
            .blobStore(new FilesystemNio2BlobStore(arguments[0]))
            .endpoint(URI.create("http://127.0.0.1:0"))
            .awsAuthentication(AuthenticationType.AWS_V4, arguments[1], arguments[2])
            .metricsEnabled(false)
            .build();
    server.start();
    parent.println("port " + server.getPort());
    parent.flush();
    System.in.transferTo(OutputStream.nullOutputStream());
    server.stop();
    System.exit(0);
  }

  private static PrintStream to(FileDescriptor stream) {
    return new PrintStream(new FileOutputStream(stream), true, StandardCharsets.UTF_8);
  }
}

package dev.palisade.cli.backup;

import picocli.CommandLine.Option;

/** How a command may reach the bucket of an archive. */
public final class BucketOptions {
  @Option(
      names = "--insecure",
      description =
          "Allow a bucket at http:// on another machine. Anyone on the network can then read and change what the command downloads.")
  private boolean isInsecure;

  boolean isInsecure() {
    return isInsecure;
  }
}

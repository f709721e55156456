package dev.palisade.compatibility.programs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/** A built checkout of this repository: today's, or that of a release. */
record Checkout(Path root) {
  /** The checkout that these tests run in. */
  static Checkout today() {
    Path folder = Path.of("").toAbsolutePath();
    while (!Files.exists(folder.resolve("scripts/palisade"))) {
      folder = Objects.requireNonNull(folder.getParent(), "no scripts/palisade above");
    }
    return new Checkout(folder);
  }

  /** The folder with the command's libraries. */
  Path home() {
    return root.resolve("kvstore/cli/target");
  }

  /** The ids of the artifacts in the BOM. */
  List<String> offeredArtifacts() throws IOException {
    return inPom("kvstore/bom", "dependencyManagement/dependencies/dependency/artifactId");
  }

  /** The folder of the module that builds this artifact, relative to the root. */
  String module(String artifact) throws IOException {
    for (String module : inPom(".", "modules/module")) {
      if (inPom(module, "artifactId").contains(artifact)) {
        return module;
      }
    }
    throw new IOException("no module of " + root + " builds " + artifact);
  }

  /** The jar that the build has made for this artifact. */
  Path jar(String artifact) throws IOException {
    String name = artifact + "-" + inPom(".", "version").getFirst() + ".jar";
    Path jar = root.resolve(module(artifact)).resolve("target").resolve(name);
    if (!Files.exists(jar)) {
      throw new IOException("there is no " + jar + "; build it with './mvnw -DskipTests package'");
    }
    return jar;
  }

  /** The texts at this path below {@code project} in the pom of a module. */
  List<String> inPom(String module, String path) throws IOException {
    Path pom = root.resolve(module).resolve("pom.xml");
    try {
      Document document =
          DocumentBuilderFactory.newDefaultInstance().newDocumentBuilder().parse(pom.toFile());
      NodeList found =
          (NodeList)
              XPathFactory.newDefaultInstance()
                  .newXPath()
                  .evaluate("/project/" + path, document, XPathConstants.NODESET);
      return IntStream.range(0, found.getLength())
          .mapToObj(i -> found.item(i).getTextContent().strip())
          .toList();
    } catch (ParserConfigurationException | SAXException | XPathExpressionException e) {
      throw new IOException("cannot read " + path + " in " + pom, e);
    }
  }
}

plugins { java }

repositories { mavenCentral() }

dependencies {
  implementation(platform("dev.palisade:palisade-bom:0.2.0"))
  // gRPC brings a Netty with known vulnerabilities.
  implementation(platform("io.netty:netty-bom:4.2.22.Final"))
  implementation("dev.palisade:palisade-client")

  testImplementation("dev.palisade:palisade-test")
  testImplementation("org.junit.jupiter:junit-jupiter:6.1.3")
  testRuntimeOnly("org.junit.platform:junit-platform-launcher")
}

tasks.test { useJUnitPlatform() }

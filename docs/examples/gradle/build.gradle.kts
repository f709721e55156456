plugins { java }

repositories {
  mavenCentral()
  mavenLocal { content { includeGroup("dev.palisade") } }
}

dependencies {
  implementation(platform("dev.palisade:palisade-bom:0.6.0-SNAPSHOT"))
  implementation("dev.palisade:palisade-client")

  testImplementation("dev.palisade:palisade-test")
  testImplementation("org.junit.jupiter:junit-jupiter:6.1.3")
  testRuntimeOnly("org.junit.platform:junit-platform-launcher")
}

tasks.test { useJUnitPlatform() }

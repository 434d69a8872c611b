<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.balsa</groupId>
    <artifactId>balsa</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>balsa-races</artifactId>
  <name>Balsa: races between its threads</name>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- Each JVM would instrument the JDK's classes again. -->
    <balsa.test.forks>1</balsa.test.forks>
    <!-- Planted races replace classes of the running JVM, and Lincheck reads the fields of collections. -->
    <balsa.test.flags>
      -Djdk.attach.allowAttachSelf=true --add-opens=java.base/java.util=ALL-UNNAMED -Dslf4j.internal.verbosity=ERROR
    </balsa.test.flags>
  </properties>

  <!-- Tests alone: Lincheck instruments the JVM in which it runs, and brings Kotlin along. -->
  <dependencies>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-lock</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-discovery</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-simulation</artifactId>
      <scope>test</scope>
      <!-- Lincheck has its own version. -->
      <exclusions>
        <exclusion>
          <groupId>net.bytebuddy</groupId>
          <artifactId>byte-buddy-agent</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-simulation</artifactId>
      <version>${project.version}</version>
      <type>${balsa.test.jar.type}</type>
      <scope>test</scope>
      <!-- Lincheck has its own version. -->
      <exclusions>
        <exclusion>
          <groupId>net.bytebuddy</groupId>
          <artifactId>byte-buddy-agent</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.jetbrains.lincheck</groupId>
      <artifactId>lincheck</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>

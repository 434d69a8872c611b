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

  <artifactId>balsa-fuzz</artifactId>
  <name>Balsa: fuzzing of its decoders</name>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <fuzz.seconds>2</fuzz.seconds>
    <fuzz.jvms>2</fuzz.jvms>
    <!-- A build tries what the last one did. The profile fuzz searches further; 0 is another seed each time. -->
    <fuzz.seed>1</fuzz.seed>
  </properties>

  <!-- Tests alone: what they try is in the modules below, what they bring along must not get into those. -->
  <dependencies>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-statemachine</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-typed</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-cap</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-simulation</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.code-intelligence</groupId>
      <artifactId>jazzer</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <fuzz.seconds>${fuzz.seconds}</fuzz.seconds>
            <fuzz.jvms>${fuzz.jvms}</fuzz.jvms>
            <fuzz.seed>${fuzz.seed}</fuzz.seed>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- For the night: five minutes and a JVM for each decoder, or what -Dfuzz.seconds says. -->
      <id>fuzz</id>
      <properties>
        <fuzz.seconds>300</fuzz.seconds>
        <fuzz.jvms>100</fuzz.jvms>
        <fuzz.seed>0</fuzz.seed>
      </properties>
    </profile>
  </profiles>
</project>

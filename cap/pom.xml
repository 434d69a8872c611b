<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.balsa</groupId>
    <artifactId>balsa</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>balsa-cap</artifactId>
  <name>Balsa: consistency or availability</name>
  <description>A choice between consistency and availability: replicated maps, detection of partitions, recovery, and limits of requests.</description>

  <dependencies>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-statemachine</artifactId>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-raft</artifactId>
    </dependency>
    <!-- Real nodes in one process. -->
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-statemachine</artifactId>
      <version>${project.version}</version>
      <type>${balsa.test.jar.type}</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Of the registry over a map. -->
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-discovery</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <!-- Writes and reads instances as JSON. -->
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <!-- Of compressed synchronization: applications that use it declare the one that they chose. -->
    <dependency>
      <groupId>com.github.luben</groupId>
      <artifactId>zstd-jni</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>at.yawk.lz4</groupId>
      <artifactId>lz4-java</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- What every service discovery keeps. -->
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-contracts</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-test-rules</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.moditect</groupId>
        <artifactId>moditect-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>oldest-protobuf</id>
            <phase>generate-sources</phase>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- To the compiler, a module hides the same packages of the class path: those of the newer Protobuf that applications get. -->
          <compilerArgs combine.children="append">
            <arg>--module-path</arg>
            <arg>${project.build.directory}/oldest-protobuf</arg>
            <arg>--add-modules</arg>
            <arg>com.google.protobuf</arg>
          </compilerArgs>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>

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

  <artifactId>balsa-transaction</artifactId>
  <name>Balsa: transactions over several parts</name>
  <description>Transactions over several Balsa clusters or groups, and durable sagas over the services of an application.</description>

  <dependencies>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-statemachine</artifactId>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-raft</artifactId>
    </dependency>
    <!-- Of the records of sagas. -->
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <!-- Only for the metrics of sagas. -->
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <version>${micrometer.version}</version>
      <optional>true</optional>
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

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

  <artifactId>balsa-discovery</artifactId>
  <name>Balsa: service discovery</name>
  <description>Service discovery with client-side load balancing, over a Balsa cluster, Redis, Consul or ZooKeeper.</description>

  <dependencies>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-statemachine</artifactId>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-raft</artifactId>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-backends</artifactId>
    </dependency>
    <!-- Named here too, so that it is nearer than the older version which other libraries bring. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <!-- Writes and reads instances as JSON. -->
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <!-- Only for ServiceClient: applications that use it also declare this. -->
    <dependency>
      <groupId>io.github.resilience4j</groupId>
      <artifactId>resilience4j-circuitbreaker</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- Only for ServiceClients.fromFile: applications that use it also declare this. -->
    <dependency>
      <groupId>org.snakeyaml</groupId>
      <artifactId>snakeyaml-engine</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- Only for the registry in Redis: applications that use it also declare this. -->
    <dependency>
      <groupId>io.lettuce</groupId>
      <artifactId>lettuce-core</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- Only for the registry in Consul: applications that use it also declare this. -->
    <dependency>
      <groupId>org.kiwiproject</groupId>
      <artifactId>consul-client</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.squareup.okhttp3</groupId>
      <artifactId>okhttp-jvm</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- Only for the registry in ZooKeeper: applications that use it also declare these. -->
    <dependency>
      <groupId>org.apache.curator</groupId>
      <artifactId>curator-framework</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.apache.curator</groupId>
      <artifactId>curator-client</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.apache.zookeeper</groupId>
      <artifactId>zookeeper-jute</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- Curator's own service discovery, to test that both read each other's instances. -->
    <dependency>
      <groupId>org.apache.curator</groupId>
      <artifactId>curator-x-discovery</artifactId>
      <version>${curator.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>org.apache.zookeeper</groupId>
          <artifactId>zookeeper</artifactId>
        </exclusion>
        <exclusion>
          <groupId>com.google.guava</groupId>
          <artifactId>guava</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.zookeeper</groupId>
      <artifactId>zookeeper</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- Needed by ZooKeeper's server. -->
    <dependency>
      <groupId>io.dropwizard.metrics</groupId>
      <artifactId>metrics-core</artifactId>
      <version>${metrics-core.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.xerial.snappy</groupId>
      <artifactId>snappy-java</artifactId>
      <version>${snappy.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- To test that ServiceClient recognizes the failures of Jakarta REST and RestClient. -->
    <dependency>
      <groupId>jakarta.ws.rs</groupId>
      <artifactId>jakarta.ws.rs-api</artifactId>
      <version>3.1.0</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-web</artifactId>
      <version>6.2.19</version>
      <scope>test</scope>
    </dependency>
    <!-- Real nodes in one process. -->
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-statemachine</artifactId>
      <version>${project.version}</version>
      <type>${balsa.test.jar.type}</type>
      <scope>test</scope>
    </dependency>
    <!-- Test servers for Redis, ZooKeeper and Consul, and connections to them that a test can cut. -->
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-backends</artifactId>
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
    </plugins>
  </build>
</project>

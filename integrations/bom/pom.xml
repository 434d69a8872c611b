<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.balsa</groupId>
  <artifactId>balsa-bom</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Balsa BOM</name>
  <description>The versions of Balsa's artifacts, for an application's dependencyManagement.</description>
  <url>${balsa.url}</url>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <id>maintainers</id>
      <name>The maintainers of Balsa</name>
      <url>${balsa.url}</url>
    </developer>
  </developers>
  <scm>
    <connection>scm:git:${balsa.url}.git</connection>
    <developerConnection>scm:git:${balsa.url}.git</developerConnection>
    <url>${balsa.url}</url>
  </scm>

  <properties>
    <!-- PLACEHOLDER: as in the root pom, which is no parent of this one: an import would bring its versions of other libraries. -->
    <balsa.url>https://balsa.example/balsa</balsa.url>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>balsa-raft</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>balsa-typed</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>balsa-statemachine</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>balsa-backends</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>balsa-lock</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>balsa-discovery</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>balsa-contracts</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>balsa-cap</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>balsa-transaction</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>balsa-testing</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>balsa-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>balsa-simulation</artifactId>
        <version>${project.version}</version>
      </dependency>
      <!-- Not parts of Balsa, from here on. Netty's jars work only with jars of the same version, and libraries bring some of them. -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>4.2.22.Final</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- Some libraries bring version 1.7, with which the bindings of today log nothing. -->
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>2.0.20</version>
      </dependency>
      <!-- For applications that choose the log kind chronicle. -->
      <dependency>
        <groupId>net.openhft</groupId>
        <artifactId>chronicle-queue</artifactId>
        <version>2026.4</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <profile>
      <!-- The same as in the root pom. -->
      <id>sign</id>
      <properties>
        <gpg.signer>bc</gpg.signer>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-gpg-plugin</artifactId>
            <version>3.2.8</version>
            <executions>
              <execution>
                <id>sign</id>
                <phase>verify</phase>
                <goals>
                  <goal>sign</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>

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

  <artifactId>balsa-examples</artifactId>
  <name>Balsa: examples</name>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <mdep.analyze.skip>true</mdep.analyze.skip>
    <balsa.forbidden.files/>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-lock</artifactId>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-discovery</artifactId>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-transaction</artifactId>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-typed</artifactId>
    </dependency>
    <!-- Of ServiceClient, which tries another instance. -->
    <dependency>
      <groupId>io.github.resilience4j</groupId>
      <artifactId>resilience4j-circuitbreaker</artifactId>
    </dependency>
    <!-- The database of the Spring Boot example. -->
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
    </dependency>
    <!-- The store of the RocksDB example, in the version that the benchmarks get with SOFAJRaft. -->
    <dependency>
      <groupId>org.rocksdb</groupId>
      <artifactId>rocksdbjni</artifactId>
      <version>8.8.1</version>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
    <!-- The SQLite recipe of docs/reference/disk-state.md. -->
    <dependency>
      <groupId>org.xerial</groupId>
      <artifactId>sqlite-jdbc</artifactId>
      <version>3.55.0.0</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>examples</finalName>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <filters>
                <filter>
                  <!-- resilience4j-core has the same files. -->
                  <artifact>io.github.resilience4j:resilience4j-circuitbreaker</artifact>
                  <excludes>
                    <exclude>COPYRIGHT.txt</exclude>
                    <exclude>LICENSE.txt</exclude>
                  </excludes>
                </filter>
                <filter>
                  <!-- Jackson 2's core has the same files. -->
                  <artifact>tools.jackson.core:jackson-core</artifact>
                  <excludes>
                    <exclude>META-INF/FastDoubleParser-*</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>module-info.class</exclude>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/io.netty.versions.properties</exclude>
                    <exclude>META-INF/jpms.args</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>META-INF/versions/*/module-info.class</exclude>
                    <exclude>META-INF/versions/*/OSGI-INF/**</exclude>
                    <exclude>META-INF/*.SF</exclude>
                    <exclude>META-INF/*.DSA</exclude>
                    <exclude>META-INF/*.RSA</exclude>
                    <exclude>META-INF/INDEX.LIST</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/proguard/**</exclude>
                    <exclude>META-INF/*.kotlin_module</exclude>
                    <exclude>google/protobuf/*.proto</exclude>
                    <exclude>balsa/*.proto</exclude>
                    <exclude>librocksdbjni-linux-ppc64le*</exclude>
                    <exclude>librocksdbjni-linux-s390x*</exclude>
                    <exclude>librocksdbjni-linux32*</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheLicenseResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheNoticeResourceTransformer">
                  <addHeader>false</addHeader>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <mainClass>io.balsa.examples.Examples</mainClass>
                  <manifestEntries>
                    <Multi-Release>true</Multi-Release>
                    <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                  </manifestEntries>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- The tests' own JVM uses the classes; the jars are what they start. -->
          <classesDirectory>${project.build.outputDirectory}</classesDirectory>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <java>
            <includes>
              <include>src/main/java/**/*.java</include>
              <include>src/test/java/**/*.java</include>
              <!-- Their poms are those of applications, without our checks. -->
              <include>spring-boot/src/main/java/**/*.java</include>
              <include>spring-cloud/*/src/main/java/**/*.java</include>
            </includes>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The integration test starts the packaged application. Without tests, ./balsa builds it only when it is asked for. -->
      <id>spring-boot-application</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.balsa</groupId>
          <artifactId>balsa-example-spring-boot</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.balsa</groupId>
  <artifactId>balsa</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Balsa</name>
  <description>A Raft coordination service for the JVM: locks, services and a little consistent state.</description>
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
  <scm child.scm.connection.inherit.append.path="false"
       child.scm.developerConnection.inherit.append.path="false"
       child.scm.url.inherit.append.path="false">
    <connection>scm:git:${balsa.url}.git</connection>
    <developerConnection>scm:git:${balsa.url}.git</developerConnection>
    <url>${balsa.url}</url>
  </scm>

  <modules>
    <module>integrations/bom</module>
    <module>verification/test-rules</module>
    <module>raft</module>
    <module>typed</module>
    <module>statemachine</module>
    <module>verification/fuzz</module>
    <module>backends</module>
    <module>lock</module>
    <module>discovery</module>
    <module>verification/contracts</module>
    <module>cap</module>
    <module>transaction</module>
    <module>verification/testing</module>
    <module>integrations/spring-boot-starter</module>
    <module>examples/spring-boot</module>
    <module>examples</module>
    <module>verification/simulation</module>
    <module>verification/compatibility</module>
    <module>verification/races</module>
    <module>examples/mistakes</module>
    <module>server</module>
    <module>bench</module>
  </modules>

  <properties>
    <!-- PLACEHOLDER: the address of the public repository. integrations/bom/pom.xml has it too; PublishedPomsTest compares them. -->
    <balsa.url>https://balsa.example/balsa</balsa.url>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-22T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>

    <netty.version>4.2.22.Final</netty.version>
    <agrona.version>2.7.2</agrona.version>
    <zstd-jni.version>1.6.0-3</zstd-jni.version>
    <lz4-java.version>1.17.1</lz4-java.version>
    <chronicle-queue.version>2026.4</chronicle-queue.version>
    <protobuf.version>4.37.1</protobuf.version>
    <!--
      What this compiler generates runs with protobuf-java 3.25 and 4, if it is compiled against 3.25; later code refuses an older
      runtime. See https://protobuf.dev/support/cross-version-runtime-guarantee.
    -->
    <protoc.version>3.25.9</protoc.version>
    <!-- The streaming API and CBOR, for typed states. -->
    <jackson3.version>3.3.0</jackson3.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <picocli.version>4.7.7</picocli.version>
    <snakeyaml-engine.version>3.2</snakeyaml-engine.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <!-- The clients of other lock services: optional dependencies of lock. -->
    <curator.version>5.9.0</curator.version>
    <jackson-core.version>2.23.1</jackson-core.version>
    <lettuce.version>7.9.0.RELEASE</lettuce.version>
    <resilience4j.version>2.4.0</resilience4j.version>
    <consul-client.version>1.12.2</consul-client.version>
    <!-- For the client of Consul. -->
    <okhttp.version>5.5.1</okhttp.version>
    <!-- The starter is compiled against the latest releases. StarterVersionsIT also links it against Spring Boot 4.0. -->
    <spring-boot.version>4.2.1</spring-boot.version>
    <spring-framework.version>7.1.1</spring-framework.version>
    <spring-integration.version>7.2.1</spring-integration.version>
    <shedlock.version>7.12.0</shedlock.version>
    <spring-cloud.version>5.1.1</spring-cloud.version>
    <reactor.version>3.9.1</reactor.version>
    <kotlin.version>2.5.0</kotlin.version>
    <kotlin-coroutines.version>1.11.0</kotlin-coroutines.version>
    <micrometer.version>1.18.1</micrometer.version>
    <opentelemetry.version>1.69.1</opentelemetry.version>
    <!-- What Balsa is measured against: dependencies of bench alone. -->
    <jgroups-raft.version>1.1.6.Final</jgroups-raft.version>
    <microraft.version>0.9</microraft.version>
    <sofa-jraft.version>1.4.1</sofa-jraft.version>
    <ratis.version>3.3.0</ratis.version>
    <aeron.version>1.51.0</aeron.version>
    <zookeeper.version>3.10.0</zookeeper.version>
    <!-- What ZooKeeper needs and expects its user to provide. -->
    <metrics-core.version>4.2.40</metrics-core.version>
    <snappy.version>1.1.10.13</snappy.version>
    <jmh.version>1.37</jmh.version>
    <!-- The test kit is compiled against JUnit 5, and also runs on 6. -->
    <junit.version>5.14.5</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.1</awaitility.version>
    <jazzer.version>0.30.0</jazzer.version>
    <lincheck.version>3.7</lincheck.version>
    <archunit.version>1.5.1</archunit.version>
    <postgresql.version>42.7.15</postgresql.version>
    <h2.version>2.6.260</h2.version>
    <error-prone.version>2.54.0</error-prone.version>
    <!-- Later versions lay out hundreds of existing files differently. -->
    <palantir-java-format.version>2.77.0</palantir-java-format.version>

    <!-- What Chronicle Queue needs of the JDK; the jar's manifest and RuntimeFlags say the same. -->
    <balsa.jvm.flags>
      --add-exports=java.base/jdk.internal.ref=ALL-UNNAMED
      --add-opens=java.base/java.lang.reflect=ALL-UNNAMED
      --add-opens=java.base/sun.nio.ch=ALL-UNNAMED
    </balsa.jvm.flags>
    <!-- Most tests run without flags, as applications that embed a node may. -->
    <balsa.test.flags/>
    <!-- Whether Surefire prints its own lines about tests, for programs that read them. TestReport, of the module test-rules, prints shorter ones. -->
    <balsa.test.summary>false</balsa.test.summary>
    <!--
      Tests wait for disks and timers more than they compute, so 1.5 test classes per CPU run side by side. Maven builds one module per CPU
      (.mvn/maven.config), and TestSlots, of the module test-rules, keeps all together to this number.
    -->
    <balsa.test.concurrency>1.5C</balsa.test.concurrency>
    <!-- How many run while those that have begun leave the CPUs idle. The profile ci raises it. -->
    <balsa.test.idle.concurrency>${balsa.test.concurrency}</balsa.test.idle.concurrency>
    <!-- Test JVMs per module. Each takes seconds to warm up, so only modules with many tests have more. -->
    <balsa.test.forks>2</balsa.test.forks>
    <!-- Most of their code runs too rarely to be worth the slow compiler, which would take a third of their time. -->
    <balsa.test.compiler>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC</balsa.test.compiler>
    <!-- For tests that compute for minutes. With the default inlining, the optimizing compiler is not done with the simulator after four. -->
    <balsa.test.optimizing.compiler>-XX:MaxInlineLevel=5 -XX:InlineSmallCode=500 -XX:FreqInlineSize=100 -XX:+UseSerialGC</balsa.test.optimizing.compiler>
    <!-- The jars of test classes, which other modules' tests use. They are not published: see the profile release. -->
    <balsa.test.jar.phase>package</balsa.test.jar.phase>
    <balsa.test.jar.type>test-jar</balsa.test.jar.type>
    <!-- When the jars of sources are built: before install, but after package, for which ./balsa waits. -->
    <balsa.sources.phase>verify</balsa.sources.phase>
    <!-- Empty in modules that name an annotation processor. In the others, javac would run whichever it finds among the libraries. -->
    <balsa.annotation.processing>none</balsa.annotation.processing>
    <!-- Whether to leave out the checks of the sources. See the profile checks. -->
    <balsa.checks.skip>true</balsa.checks.skip>
    <spotless.check.skip>${balsa.checks.skip}</spotless.check.skip>
    <forbiddenapis.skip>${balsa.checks.skip}</forbiddenapis.skip>
    <!-- True in modules that are no part of the product. -->
    <mdep.analyze.skip>${balsa.checks.skip}</mdep.analyze.skip>
    <balsa.forbidden.loggers>
      @ignoreMissingClasses
      @defaultMessage Its appenders may block the calling thread; use io.balsa.raft.internal.base.logging.Log
      org.slf4j.LoggerFactory#getLogger(**)
      java.lang.System#getLogger(**)
    </balsa.forbidden.loggers>
    <!-- Empty in modules that are no part of the product. -->
    <balsa.forbidden.files>
      @defaultMessage Works differently on Windows; use io.balsa.raft.internal.platform.files.PlatformFiles
      java.nio.file.Files#move(**)
      java.io.File#renameTo(**)
      java.nio.channels.FileChannel#force(**)
      java.nio.channels.FileChannel#lock(**)
      java.nio.channels.FileChannel#tryLock(**)
      java.nio.file.Files#getPosixFilePermissions(**)
      java.nio.file.Files#setPosixFilePermissions(**)
      java.nio.file.attribute.PosixFileAttributeView#setPermissions(**)
      java.nio.file.attribute.PosixFilePermissions#asFileAttribute(**)
      com.sun.nio.file.*
      @defaultMessage Windows can't rename, truncate or delete a mapped file; read and write the channel
      java.nio.channels.FileChannel#map(**)
    </balsa.forbidden.files>
    <!-- The classes of the module test-rules. -->
    <balsa.test.rules>${maven.multiModuleProjectDirectory}/verification/test-rules/target/classes</balsa.test.rules>
    <!-- Which tests run, by tag. Those tagged slow and the integration tests (*IT) run with the profile slow. -->
    <balsa.test.groups/>
    <balsa.test.excluded.groups>slow</balsa.test.excluded.groups>
    <balsa.it.groups/>
    <balsa.it.excluded.groups>nemesis</balsa.it.excluded.groups>
    <skipITs>true</skipITs>
    <!-- The seed of random tests: empty for the fixed one, a number, or fresh. See TestSeeds, of the module test-rules. -->
    <balsa.test.seed/>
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
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.agrona</groupId>
        <artifactId>agrona</artifactId>
        <version>${agrona.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.resilience4j</groupId>
        <artifactId>resilience4j-circuitbreaker</artifactId>
        <version>${resilience4j.version}</version>
      </dependency>
      <dependency>
        <groupId>net.openhft</groupId>
        <artifactId>chronicle-queue</artifactId>
        <version>${chronicle-queue.version}</version>
      </dependency>
      <dependency>
        <groupId>com.github.luben</groupId>
        <artifactId>zstd-jni</artifactId>
        <version>${zstd-jni.version}</version>
      </dependency>
      <dependency>
        <groupId>at.yawk.lz4</groupId>
        <artifactId>lz4-java</artifactId>
        <version>${lz4-java.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-core</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.snakeyaml</groupId>
        <artifactId>snakeyaml-engine</artifactId>
        <version>${snakeyaml-engine.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson.core</groupId>
        <artifactId>jackson-core</artifactId>
        <version>${jackson-core.version}</version>
      </dependency>
      <dependency>
        <groupId>io.lettuce</groupId>
        <artifactId>lettuce-core</artifactId>
        <version>${lettuce.version}</version>
      </dependency>
      <dependency>
        <groupId>org.kiwiproject</groupId>
        <artifactId>consul-client</artifactId>
        <version>${consul-client.version}</version>
        <exclusions>
          <!-- Retrofit's own, older OkHttp has the same classes as the one that the client brings (okhttp-jvm). -->
          <exclusion>
            <groupId>com.squareup.okhttp3</groupId>
            <artifactId>okhttp</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.squareup.okhttp3</groupId>
        <artifactId>okhttp-jvm</artifactId>
        <version>${okhttp.version}</version>
      </dependency>
      <!-- Curator brings an older ZooKeeper client, and Guava, of which it contains its own copy. -->
      <dependency>
        <groupId>org.apache.curator</groupId>
        <artifactId>curator-framework</artifactId>
        <version>${curator.version}</version>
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
        <groupId>org.apache.curator</groupId>
        <artifactId>curator-client</artifactId>
        <version>${curator.version}</version>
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
        <artifactId>zookeeper-jute</artifactId>
        <version>${zookeeper.version}</version>
      </dependency>
      <!-- Its Netty is only for TLS. -->
      <dependency>
        <groupId>org.apache.zookeeper</groupId>
        <artifactId>zookeeper</artifactId>
        <version>${zookeeper.version}</version>
        <exclusions>
          <exclusion>
            <groupId>ch.qos.logback</groupId>
            <artifactId>*</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>${awaitility.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit5</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>com.h2database</groupId>
        <artifactId>h2</artifactId>
        <version>${h2.version}</version>
      </dependency>
      <dependency>
        <groupId>com.code-intelligence</groupId>
        <artifactId>jazzer</artifactId>
        <version>${jazzer.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jetbrains.lincheck</groupId>
        <artifactId>lincheck</artifactId>
        <version>${lincheck.version}</version>
      </dependency>
      <!-- Security providers that tests of TLS run with. -->
      <dependency>
        <groupId>org.conscrypt</groupId>
        <artifactId>conscrypt-openjdk-uber</artifactId>
        <version>2.10.0</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bc-fips</artifactId>
        <version>2.1.3</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcutil-fips</artifactId>
        <version>2.1.8</version>
        <!-- It asks for a range of versions. -->
        <exclusions>
          <exclusion>
            <groupId>org.bouncycastle</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bctls-fips</artifactId>
        <version>2.1.25</version>
        <!-- It asks for a range of versions. -->
        <exclusions>
          <exclusion>
            <groupId>org.bouncycastle</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <!-- Sets balsa.build.version to VERSION+DATE.COMMIT. The commit comes from git, or from .mvn/commit, which `git archive` fills in.
               Without either, it is just VERSION. -->
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-antrun-plugin</artifactId>
          <!-- 3.2.0 prints a warning for each property of this POM. -->
          <version>3.1.0</version>
          <executions>
            <execution>
              <id>build-version</id>
              <phase>generate-resources</phase>
              <goals>
                <goal>run</goal>
              </goals>
              <configuration>
                <exportAntProperties>true</exportAntProperties>
                <target xmlns:if="ant:if">
                  <available file="${project.basedir}/../.git" property="balsa.is.clone"/>
                  <!-- Names the repository, since unpacked sources may lie inside another one. -->
                  <exec executable="git" outputproperty="balsa.git" errorproperty="balsa.git.error" resultproperty="balsa.git.result"
                        failifexecutionfails="false" if:set="balsa.is.clone">
                    <arg value="--git-dir=${project.basedir}/../.git"/>
                    <arg line="log -1"/>
                    <arg value="--format=%ci %H"/>
                  </exec>
                  <property name="balsa.git" value=""/>
                  <loadresource property="balsa.commit" quiet="true">
                    <concat fixlastline="true">
                      <propertyresource name="balsa.git"/>
                      <fileset dir="${project.basedir}/.." includes=".mvn/commit"/>
                    </concat>
                    <filterchain>
                      <tokenfilter>
                        <containsregex pattern="^([0-9-]{10}) .* ([0-9a-f]{8})[0-9a-f]+" replace="+\1.\2"/>
                      </tokenfilter>
                      <headfilter lines="1"/>
                      <striplinebreaks/>
                    </filterchain>
                  </loadresource>
                  <property name="balsa.commit" value=""/>
                  <property name="balsa.build.version" value="${project.version}${balsa.commit}"/>
                </target>
              </configuration>
            </execution>
          </executions>
        </plugin>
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
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <doclint>all,-missing</doclint>
            <failOnWarnings>true</failOnWarnings>
            <quiet>true</quiet>
            <notimestamp>true</notimestamp>
            <!-- Sources are on the class path; a jar of an earlier build, which has a module descriptor, must not change that. -->
            <legacyMode>true</legacyMode>
            <detectLinks>false</detectLinks>
            <detectJavaApiLink>false</detectJavaApiLink>
            <!-- The API of applications is everything else. -->
            <sourceFileExcludes>
              <exclude>**/internal/**</exclude>
            </sourceFileExcludes>
            <!-- For the omitted types. Javadoc 17 crashes if it finds records on the source path instead. -->
            <additionalDependencies>
              <dependency>
                <groupId>io.balsa</groupId>
                <artifactId>${project.artifactId}</artifactId>
                <version>${project.version}</version>
              </dependency>
            </additionalDependencies>
          </configuration>
          <executions>
            <execution>
              <!-- For javadoc:aggregate: one site for all artifacts. -->
              <id>default-cli</id>
              <configuration>
                <overview>${maven.multiModuleProjectDirectory}/docs/internals/javadoc-overview.html</overview>
                <skippedModules>balsa-backends,balsa-server,balsa-test-rules,balsa-bench,balsa-examples,balsa-example-spring-boot</skippedModules>
                <groups>
                  <group>
                    <title>Locks and elections</title>
                    <packages>io.balsa.lock*</packages>
                  </group>
                  <group>
                    <title>Sessions and embedded nodes</title>
                    <packages>io.balsa.statemachine*</packages>
                  </group>
                  <group>
                    <title>Service discovery</title>
                    <packages>io.balsa.discovery*</packages>
                  </group>
                  <group>
                    <title>Replicated state</title>
                    <packages>io.balsa.typed*:io.balsa.raft*</packages>
                  </group>
                  <group>
                    <title>Transactions and sagas</title>
                    <packages>io.balsa.transaction*</packages>
                  </group>
                  <group>
                    <title>Network partitions</title>
                    <packages>io.balsa.cap*</packages>
                  </group>
                  <group>
                    <title>Spring</title>
                    <packages>io.balsa.spring*</packages>
                  </group>
                  <group>
                    <title>Testing</title>
                    <packages>io.balsa.testing*:io.balsa.simulation*:io.balsa.contracts*</packages>
                  </group>
                </groups>
                <additionalDependencies>
                  <dependency>
                    <groupId>io.balsa</groupId>
                    <artifactId>balsa-typed</artifactId>
                    <version>${project.version}</version>
                  </dependency>
                  <dependency>
                    <groupId>io.balsa</groupId>
                    <artifactId>balsa-raft</artifactId>
                    <version>${project.version}</version>
                  </dependency>
                  <dependency>
                    <groupId>io.balsa</groupId>
                    <artifactId>balsa-statemachine</artifactId>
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
                    <artifactId>balsa-spring-boot-starter</artifactId>
                    <version>${project.version}</version>
                  </dependency>
                </additionalDependencies>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-gpg-plugin</artifactId>
          <version>3.2.8</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <!-- A second build would otherwise keep the jar that moditect has changed, and moditect refuses to change it again. -->
            <forceCreation>true</forceCreation>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
          <executions>
            <execution>
              <!-- For modules with generated code: what they are compiled against. -->
              <id>oldest-protobuf</id>
              <phase>none</phase>
              <goals>
                <goal>copy</goal>
              </goals>
              <configuration>
                <artifactItems>
                  <artifactItem>
                    <groupId>com.google.protobuf</groupId>
                    <artifactId>protobuf-java</artifactId>
                    <version>${protoc.version}</version>
                  </artifactItem>
                </artifactItems>
                <outputDirectory>${project.build.directory}/oldest-protobuf</outputDirectory>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <!-- Puts src/main/module/module-info.java into the jar. The build itself stays on the class path. -->
          <groupId>org.moditect</groupId>
          <artifactId>moditect-maven-plugin</artifactId>
          <version>1.3.0.Final</version>
          <executions>
            <execution>
              <id>module-descriptor</id>
              <phase>package</phase>
              <goals>
                <goal>add-module-info</goal>
              </goals>
              <configuration>
                <jvmVersion>base</jvmVersion>
                <overwriteExistingFiles>true</overwriteExistingFiles>
                <module>
                  <moduleInfoFile>${project.basedir}/src/main/module/module-info.java</moduleInfoFile>
                </module>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <parameters>true</parameters>
            <proc>${balsa.annotation.processing}</proc>
            <compilerArgs>
              <!-- A client command would otherwise spend a tenth of its time on making code that joins strings. -->
              <arg>-XDstringConcat=inline</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>5.1.14</version>
          <configuration>
            <protoc>${protoc.version}</protoc>
            <!-- The folder of the .proto files would be a package that two modules share, which the module path rejects. -->
            <embedSourcesInClassOutputs>false</embedSourcesInClassOutputs>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>generate</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <!-- The default patterns would also match an integration test whose name begins with Test. -->
            <includes>
              <include>**/*Test.java</include>
            </includes>
            <forkCount>${balsa.test.forks}</forkCount>
            <groups>${balsa.test.groups}</groups>
            <excludedGroups>${balsa.test.excluded.groups}</excludedGroups>
            <argLine>${balsa.test.flags} ${balsa.test.compiler} -Xmx1g -Dchronicle.analytics.disable=true</argLine>
            <printSummary>${balsa.test.summary}</printSummary>
            <systemPropertyVariables>
              <balsa.test.seed>${balsa.test.seed}</balsa.test.seed>
              <balsa.log.direct>true</balsa.log.direct>
            </systemPropertyVariables>
            <additionalClasspathElements>
              <additionalClasspathElement>${balsa.test.rules}</additionalClasspathElement>
            </additionalClasspathElements>
            <properties>
              <configurationParameters>
                junit.jupiter.extensions.autodetection.enabled = true
                balsa.test.slots = ${balsa.test.concurrency}
                balsa.test.idle.slots = ${balsa.test.idle.concurrency}
              </configurationParameters>
            </properties>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <forkCount>${balsa.test.forks}</forkCount>
            <groups>${balsa.it.groups}</groups>
            <excludedGroups>${balsa.it.excluded.groups}</excludedGroups>
            <argLine>${balsa.test.flags} ${balsa.test.compiler} -Xmx1g -Dchronicle.analytics.disable=true</argLine>
            <printSummary>${balsa.test.summary}</printSummary>
            <systemPropertyVariables>
              <balsa.test.seed>${balsa.test.seed}</balsa.test.seed>
              <balsa.log.direct>true</balsa.log.direct>
            </systemPropertyVariables>
            <additionalClasspathElements>
              <additionalClasspathElement>${balsa.test.rules}</additionalClasspathElement>
            </additionalClasspathElements>
            <properties>
              <configurationParameters>
                junit.jupiter.extensions.autodetection.enabled = true
                balsa.test.slots = ${balsa.test.concurrency}
                balsa.test.idle.slots = ${balsa.test.idle.concurrency}
              </configurationParameters>
            </properties>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>3.8.0</version>
        </plugin>
        <plugin>
          <!--
            Finds calls whose result depends on the language, time zone or character set of the machine, and calls that run on threads which
            applications may block.
          -->
          <groupId>de.thetaphi</groupId>
          <artifactId>forbiddenapis</artifactId>
          <version>3.11</version>
          <configuration>
            <bundledSignatures>
              <bundledSignature>jdk-unsafe</bundledSignature>
            </bundledSignatures>
            <signaturesFiles>
              <signaturesFile>${maven.multiModuleProjectDirectory}/verification/test-rules/forbidden-calls.txt</signaturesFile>
            </signaturesFiles>
            <signatures>
              ${balsa.forbidden.loggers}
              ${balsa.forbidden.files}
            </signatures>
            <excludes>
              <exclude>io/balsa/raft/internal/platform/files/PlatformFiles.class</exclude>
            </excludes>
            <failOnUnsupportedJava>false</failOnUnsupportedJava>
          </configuration>
          <executions>
            <execution>
              <!-- Before the tests run. -->
              <phase>process-classes</phase>
              <goals>
                <goal>check</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <java>
              <includes>
                <include>src/main/java/**/*.java</include>
                <include>src/test/java/**/*.java</include>
              </includes>
              <palantirJavaFormat>
                <version>${palantir-java-format.version}</version>
              </palantirJavaFormat>
              <trimTrailingWhitespace/>
              <endWithNewline/>
            </java>
          </configuration>
          <executions>
            <execution>
              <phase>process-sources</phase>
              <goals>
                <goal>check</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[25,)</version>
                </requireJavaVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- An IDE reads the Javadoc from the installed sources. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-source-plugin</artifactId>
        <executions>
          <execution>
            <id>sources</id>
            <phase>${balsa.sources.phase}</phase>
            <goals>
              <goal>jar-no-fork</goal>
            </goals>
            <configuration>
              <skipSource>${maven.deploy.skip}</skipSource>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- For users who install the artifacts: compiles no tests. -->
      <id>jars</id>
      <properties>
        <maven.test.skip>true</maven.test.skip>
        <balsa.test.jar.phase>none</balsa.test.jar.phase>
        <balsa.test.jar.type>pom</balsa.test.jar.type>
      </properties>
    </profile>
    <profile>
      <!-- For contributors and CI: compiler warnings, Error Prone, formatting and forbidden calls. -->
      <id>checks</id>
      <properties>
        <balsa.checks.skip>false</balsa.checks.skip>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <!-- Loads Error Prone once for the whole build. As a plugin of javac it would be loaded and warmed up for each compilation. -->
                <compilerId>javac-with-errorprone</compilerId>
                <showWarnings>true</showWarnings>
                <failOnWarning>true</failOnWarning>
                <!-- Payloads are byte arrays in records on purpose: handed over, never copied, never modified. -->
                <compilerArgs>
                  <arg>-Xlint:all,-processing,-serial,-options,-classfile</arg>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>-XDstringConcat=inline</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-XepDisableWarningsInGeneratedCode</arg>
                  <arg>-XepExcludedPaths:.*/target/generated-sources/.*</arg>
                  <arg>-Xep:ArrayRecordComponent:OFF</arg>
                  <!-- Connections, sessions and sentinels are compared by identity on purpose. -->
                  <arg>-Xep:ReferenceEquality:OFF</arg>
                  <!-- These report much existing code that is correct. -->
                  <arg>-Xep:AvoidValueSetter:OFF</arg>
                  <arg>-Xep:BoxingComparator:OFF</arg>
                  <arg>-Xep:ExposedPrivateType:OFF</arg>
                  <arg>-Xep:IfChainToSwitch:OFF</arg>
                  <arg>-Xep:ListRemoveAmbiguous:OFF</arg>
                  <arg>-Xep:MixedMutabilityReturnType:OFF</arg>
                  <arg>-Xep:NotJavadoc:OFF</arg>
                  <arg>-Xep:RefactorSwitch:OFF</arg>
                  <arg>-Xep:UnnamedVariable:OFF</arg>
                </compilerArgs>
              </configuration>
              <dependencies>
                <dependency>
                  <groupId>org.codehaus.plexus</groupId>
                  <artifactId>plexus-compiler-javac-errorprone</artifactId>
                  <version>2.16.2</version>
                </dependency>
                <dependency>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${error-prone.version}</version>
                </dependency>
              </dependencies>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <!--
              The compiler checks only what it compiles, and classes that look up to date may come from a build without checks.
              Without its record of the last compilation, it compiles everything.
            -->
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <id>force-compilation</id>
                <phase>initialize</phase>
                <goals>
                  <goal>clean</goal>
                </goals>
                <configuration>
                  <skip>${balsa.checks.skip}</skip>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset>
                      <directory>${project.build.directory}/maven-status</directory>
                      <includes>
                        <include>**/inputFiles.lst</include>
                      </includes>
                    </fileset>
                    <fileset>
                      <!-- The check of dependencies would also read the test classes of an earlier build. -->
                      <directory>${project.build.testOutputDirectory}</directory>
                    </fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <!-- Fails if the main code uses a library that its module does not declare. -->
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>undeclared-dependencies</id>
                <phase>process-classes</phase>
                <goals>
                  <goal>analyze-only</goal>
                </goals>
                <configuration>
                  <failOnWarning>true</failOnWarning>
                  <ignoreAllNonTestScoped>true</ignoreAllNonTestScoped>
                  <ignoredUnusedDeclaredDependencies>*</ignoredUnusedDeclaredDependencies>
                  <ignoredUsedUndeclaredDependencies>
                    <!-- Chronicle Queue selects the versions of its own components, which differ from each other. -->
                    <dependency>net.openhft:chronicle-*</dependency>
                    <!-- Spring's starters bring these. If Balsa's starter named them, Maven could prefer its versions to the application's. -->
                    <dependency>org.springframework*</dependency>
                    <dependency>jakarta.annotation</dependency>
                    <!-- netty-handler brings it. Netty 4.1 has no such artifact, so naming it would mix two versions. -->
                    <dependency>io.netty:netty-codec-base</dependency>
                  </ignoredUsedUndeclaredDependencies>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>de.thetaphi</groupId>
            <artifactId>forbiddenapis</artifactId>
          </plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- What is published: with sources and Javadoc, without the jars of test classes. See docs/internals/releasing.md. -->
      <id>release</id>
      <properties>
        <!-- They have run before, and those of some modules need the test classes of others. -->
        <maven.test.skip>true</maven.test.skip>
        <balsa.test.jar.phase>none</balsa.test.jar.phase>
        <balsa.test.jar.type>pom</balsa.test.jar.type>
        <balsa.sources.phase>package</balsa.sources.phase>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-resources-plugin</artifactId>
            <executions>
              <execution>
                <id>licence</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>copy-resources</goal>
                </goals>
                <configuration>
                  <outputDirectory>${project.build.outputDirectory}/META-INF</outputDirectory>
                  <resources>
                    <resource>
                      <directory>${maven.multiModuleProjectDirectory}</directory>
                      <includes>
                        <include>LICENSE</include>
                      </includes>
                    </resource>
                  </resources>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <executions>
              <execution>
                <id>javadoc</id>
                <goals>
                  <goal>jar</goal>
                </goals>
                <configuration>
                  <skip>${maven.deploy.skip}</skip>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Signs what is published, with the key in the environment variable MAVEN_GPG_KEY. -->
      <id>sign</id>
      <properties>
        <!-- Needs no GnuPG on the machine. -->
        <gpg.signer>bc</gpg.signer>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-gpg-plugin</artifactId>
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
    <profile>
      <!-- The tests for which `mvn verify` does not wait, and nothing else: processes, disks, other products, long searches, benchmarks. -->
      <id>slow</id>
      <properties>
        <skipITs>false</skipITs>
        <balsa.test.groups>slow,lint</balsa.test.groups>
        <balsa.test.excluded.groups/>
      </properties>
    </profile>
    <profile>
      <!-- With the profile slow: those of its tests that .ci/run runs for every change, except those of the profile background. -->
      <id>ci</id>
      <properties>
        <balsa.test.excluded.groups>full,background</balsa.test.excluded.groups>
        <balsa.it.excluded.groups>nemesis,full,background</balsa.it.excluded.groups>
        <balsa.test.idle.concurrency>2.5C</balsa.test.idle.concurrency>
      </properties>
    </profile>
    <profile>
      <!--
        The slow tests that only compute, in virtual time. .ci/run gives them the CPU time that the other tests leave. Those of a module share
        one JVM, so that the optimizing compiler does its work once.
      -->
      <id>background</id>
      <properties>
        <balsa.test.groups>background</balsa.test.groups>
        <balsa.test.excluded.groups>full</balsa.test.excluded.groups>
        <balsa.test.compiler>${balsa.test.optimizing.compiler} -Xms1g</balsa.test.compiler>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-surefire-plugin</artifactId>
              <configuration>
                <forkCount>1</forkCount>
                <!-- Puts SimulatedSeedsIT near the end, where it can use all CPUs if the other steps are over. -->
                <runOrder>reversealphabetical</runOrder>
                <includes combine.children="append">
                  <include>**/*IT.java</include>
                </includes>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- With the profile slow: the tests that the profile ci omits, and all random tests with a fresh seed. `.ci/run full` adds them. -->
      <id>remainder</id>
      <properties>
        <balsa.test.groups>full,random</balsa.test.groups>
        <balsa.it.groups>full,random</balsa.it.groups>
        <balsa.test.seed>fresh</balsa.test.seed>
      </properties>
    </profile>
    <profile>
      <!-- For `./balsa example spring-cloud`. Other builds do not wait for its three applications; ApplicationsIT builds a copy of them. -->
      <id>spring-cloud-example</id>
      <modules>
        <module>examples/spring-cloud/pom.xml</module>
      </modules>
    </profile>
    <profile>
      <!-- Tests that are named with -Dtest run whatever their tags are. -->
      <id>named-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <balsa.test.groups/>
        <balsa.test.excluded.groups/>
      </properties>
    </profile>
    <profile>
      <!-- With the profile slow: also real processes, killed and cut off for minutes. -->
      <id>nemesis</id>
      <properties>
        <balsa.it.excluded.groups/>
        <balsa.test.seed>fresh</balsa.test.seed>
      </properties>
    </profile>
    <profile>
      <!-- For .ci/laptops. A JVM under Wine can't read Surefire's commands from a pipe of Linux, so they go over TCP. -->
      <id>wine</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <forkCount>1</forkCount>
              <forkNode implementation="org.apache.maven.plugin.surefire.extensions.SurefireForkNodeFactory"/>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- For a second run on unchanged sources, as in .ci/run: uses the classes that the first run has compiled. -->
      <id>compiled</id>
      <properties>
        <balsa.checks.skip>true</balsa.checks.skip>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <!-- It would compile each module again, since the jars of its dependencies are new. -->
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <skipMain>true</skipMain>
                <skip>true</skip>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- For ./balsa, which wants only a jar. The modules server and bench have more under this name. -->
      <id>quick</id>
      <properties>
        <enforcer.skip>true</enforcer.skip>
      </properties>
    </profile>
    <profile>
      <!-- For scripts/check and the shards of CI, which mark some modules (scripts/modules.sh). The others are only built. -->
      <id>unselected</id>
      <activation>
        <property>
          <name>balsa.selection</name>
        </property>
        <file>
          <missing>${basedir}/target/${balsa.selection}</missing>
        </file>
      </activation>
      <properties>
        <balsa.checks.skip>true</balsa.checks.skip>
        <skipTests>true</skipTests>
        <skipITs>true</skipITs>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerId>javac</compilerId>
                <failOnWarning>false</failOnWarning>
                <compilerArgs combine.self="override">
                  <arg>-XDstringConcat=inline</arg>
                </compilerArgs>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
  </profiles>
</project>

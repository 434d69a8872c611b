FROM eclipse-temurin:25-jre
COPY target/shop.jar /opt/shop.jar
USER 7201
ENTRYPOINT ["java", "-jar", "/opt/shop.jar"]

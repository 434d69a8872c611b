FROM eclipse-temurin:25-jre
WORKDIR /opt
COPY target/shop.jar shop.jar
# The JVM caches only the classes of plain jars.
RUN java -Djarmode=tools -jar shop.jar extract --destination shop
# The training run needs no database, key or node ID.
RUN java -Xmx512m -XX:AOTCacheOutput=shop/shop.aot -Dspring.context.exit=onRefresh \
    -jar shop/shop.jar --spring.sql.init.mode=never
USER 7201
ENTRYPOINT ["java", "-XX:AOTCache=shop/shop.aot", "-jar", "shop/shop.jar"]

# The distribution as an image. After `mvn -DskipTests package`:
#   docker build -f deploy/Dockerfile -t larchmq:0.1.0-SNAPSHOT server/target/larchmq
FROM eclipse-temurin:17-jre
COPY . /opt/larchmq
ENV PATH="/opt/larchmq/bin:$PATH"
RUN larchmq share-classes --cluster && chmod a+r /opt/larchmq/lib/classes-* && install -d -o 10001 -g 10001 /var/lib/larchmq
USER 10001:10001
ENTRYPOINT ["larchmq"]
CMD ["start", "--data", "/var/lib/larchmq/data"]

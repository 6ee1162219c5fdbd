# Lockstep with Java and the pinned TLC, for tlc.yaml. It extends the image of Containerfile.

FROM lockstep
USER root
ENV LOCKSTEP_ENGINES=/opt/engines
RUN apt-get update \
    && apt-get install --yes --no-install-recommends default-jre-headless \
    && rm -r /var/lib/apt/lists/* \
    && lockstep engines install tlc \
    && chmod -R a+rX /opt/engines
USER node
WORKDIR /opt/engines/tlc-1.7.4
HEALTHCHECK NONE
ENTRYPOINT ["lockstep"]

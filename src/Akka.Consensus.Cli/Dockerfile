# The image of akka-consensus. Built from the top of the repository:
#   docker build --file src/Akka.Consensus.Cli/Dockerfile --tag akka-consensus .

FROM mcr.microsoft.com/dotnet/sdk:11.0 AS build
WORKDIR /source
COPY global.json Directory.Build.props Directory.Packages.props .editorconfig ./
COPY hocon hocon
COPY src src
# What was built outside names folders that are not here. (Without BuildKit, Dockerfile.dockerignore does not keep it out.)
RUN find src -depth -type d \( -name bin -o -name obj \) -exec rm -rf {} \; \
 && dotnet publish src/Akka.Consensus.Cli --configuration Release --output /app

FROM mcr.microsoft.com/dotnet/aspnet:11.0
COPY --from=build /app /opt/akka-consensus
# The folder belongs to the user that the node runs as, and a new volume gets that from here. `app` is in the base image.
RUN ln -s /opt/akka-consensus/akka-consensus /usr/local/bin/akka-consensus \
 && install --directory --owner=app --group=app --mode=700 /var/lib/akka-consensus
USER app
VOLUME /var/lib/akka-consensus
WORKDIR /var/lib/akka-consensus
# Without a shell between: the node is process 1, gets the signal itself, hands leadership over and ends, in 3 s.
STOPSIGNAL SIGTERM
ENTRYPOINT ["akka-consensus"]
CMD ["--help"]

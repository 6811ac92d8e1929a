// Packages: Akka.Cluster.Hosting
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Pattern;

namespace Manual;

internal static partial class Samples
{
    public static void AddVisitCounter(AkkaConfigurationBuilder akka)
    {
        // sample begin
        Props supervised = BackoffSupervisor.Props(Backoff
            .OnStop(Props.Create<VisitCounter>(), "instance", TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10), 0.2, maxNrOfRetries: -1)
            .WithFinalStopMessage(message => message is VisitCounter.Stop));      // no restart in a hand-over
        akka.WithSingleton<VisitCounter>("counter", supervised, new() { TerminationMessage = new VisitCounter.Stop() });
        // sample end
    }
}

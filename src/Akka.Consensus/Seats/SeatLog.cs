using Akka.Actor.Setup;

namespace Akka.Consensus.Seats;

/// <summary>Takes the warnings of a seat before its ActorSystem has a log, and after that has stopped.</summary>
internal sealed class SeatLog(Action<string> warn) : Setup
{
    public void Warn(string line) => warn(line);
}

using Akka.Actor;
using Akka.Consensus.Security;

namespace Akka.Consensus.Seats;

/// <summary>What the holder of a seat publishes in the table, and which holders cannot be replicas of each other.</summary>
/// <param name="Address">Its Akka address.</param>
/// <param name="Application">See <see cref="SeatOptions.Application"/>.</param>
internal sealed record SeatContact(Address Address, string Application)
{
    /// <returns>Null unless the text has an address with a host.</returns>
    public static SeatContact? Parse(string text) => Address.TryParse(text, out var address) && address.HasGlobalScope
        ? new(address, text.Split('/') is [_, "", _, var name] ? Uri.UnescapeDataString(name) : "")
        : null;

    /// <summary>The name is the path of the address, which 2.0 ignores.</summary>
    public override string ToString() => Application.Length == 0 ? $"{Address}" : $"{Address}/{Uri.EscapeDataString(Application)}";

    /// <summary>Why this holder must stop if the other one was there first; null if both can be replicas of one application.</summary>
    /// <remarks>
    /// Two ActorSystems could never form one Akka cluster. Two applications could, but each would be given the other's shards, singletons,
    /// state machines and jobs.
    /// </remarks>
    public string? FindClash(SeatContact other, string group)
    {
        if (other.Address.System != Address.System)
        {
            return $"The ActorSystem '{Printable.Text(other.Address.System)}' uses the group '{group}' in this database. Give each "
                + "application its own akka.consensus.group. To rename an ActorSystem, stop all its replicas first.";
        }

        return Application.Length == 0 || other.Application.Length == 0 || Application == other.Application ? null
            : $"This is the application '{Printable.Text(Application)}', but '{Printable.Text(other.Application)}' already runs the group "
            + $"'{group}' in this database. To share its locks, maps and jobs, set akka.consensus.client-only to true. For locks of your "
            + "own, set akka.consensus.group. If you have renamed the application, set akka.consensus.seats.application to the former "
            + "name.";
    }

    /// <summary>Whether this is a developer's process beside a deployment. They cannot connect, so it would only take seats away.</summary>
    public bool IsLocalBeside(SeatContact other) => Address.Protocol != other.Address.Protocol
        && PlaintextListening.IsLoopback(Address.Host!) && !PlaintextListening.IsLoopback(other.Address.Host!);
}

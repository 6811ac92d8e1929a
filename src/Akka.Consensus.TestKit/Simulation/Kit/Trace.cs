using System.Globalization;
using Akka.Consensus.Core;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// Hashes all events of a run: two runs with the same hash were identical. The trace is written only when a run is replayed. It has one
/// line per event, with the time in milliseconds, the affected role or process, and the event. Faults are marked with <c>!!</c>.
/// </summary>
/// <param name="output">Where it is written; null for nowhere.</param>
/// <param name="isHashed">Whether it is hashed, so that runs can be compared. That takes time.</param>
internal sealed class Trace(TextWriter? output = null, bool isHashed = true)
{
    private const string FaultMark = "!!";

    private readonly Digest? _digest = isHashed ? new() : null;

    public Schedule? Schedule { get; set; }

    public ulong? Hash => _digest?.Value;

    /// <summary>Records an informational note.</summary>
    public void Note(string who, string what)
    {
        Add(2);
        _digest?.Add(what);
        Write("", who, what);
    }

    /// <summary>As <see cref="Note(string, string)"/>, followed by a message or an outcome.</summary>
    public void Note(string who, string what, object content)
    {
        if (isHashed || output is not null)
            Note(who, $"{what} {TraceFormat.Of(content)}");
    }

    /// <summary>Records a fault that affects a message.</summary>
    public void Injected(Fault fault, Envelope envelope)
    {
        Add(17 + (long)fault, envelope.From, envelope.To);
        if (output is not null)
            Write(FaultMark, envelope.Names.From,
                $"-> {envelope.Names.To}: {FaultTable.Name(fault)} strikes {TraceFormat.Of(envelope.Message)}");
    }

    /// <summary>Records any other fault.</summary>
    public void Injected(Fault fault, string who, string what)
    {
        Add(17 + (long)fault);
        _digest?.Add(who);
        _digest?.Add(what);
        Write(FaultMark, who, $"{what} ({FaultTable.Name(fault)})");
    }

    /// <summary>A message leaves a role.</summary>
    /// <param name="from">The sender.</param>
    /// <param name="to">The receiver.</param>
    /// <param name="message">The message.</param>
    /// <param name="group">The name of their group, where there are several.</param>
    public void Sent(RoleAddress from, RoleAddress to, IMessage message, string group = "")
    {
        Add(3, from, to);
        _digest?.Add(message);
        if (output is not null)
            Write("", Name(from, group), $"-> {Name(to)}: {TraceFormat.Of(message)}");
    }

    /// <summary>The content was hashed when it was sent.</summary>
    public void Received(RoleAddress to, RoleAddress from, IMessage message, string group = "")
    {
        Add(5, from, to);
        if (output is not null)
            Write("", Name(to, group), $"<- {Name(from)}: {TraceFormat.Of(message)}");
    }

    public void Stored(RoleAddress by, IEvent change, string group = "")
    {
        Add(7, by, by);
        _digest?.Add(change);
        if (output is not null)
            Write("", Name(by, group), $"has stored {TraceFormat.Of(change)}");
    }

    public void Delivered(RoleAddress by, LogIndex index, Command command, string group = "")
    {
        Add(11, by, by);
        _digest?.Add(index.Value);
        _digest?.Add(command);
        if (output is not null)
            Write("", Name(by, group), $"applies {index}: {TraceFormat.Of(command)}");
    }

    public void Told(ClientId client, IOutcome outcome)
    {
        Add(13);
        _digest?.Add(client.Value);
        _digest?.Add(outcome);
        if (output is not null)
            Write("", client.Value, $"is told {TraceFormat.Of(outcome)}");
    }

    /// <summary>Adds a number to the hash. It must be equal in identical runs.</summary>
    public void Mix(ulong number) => _digest?.Add(number);

    private static string Name(RoleAddress address, string group) => $"{group} {Name(address)}".TrimStart();

    private static string Name(RoleAddress address) => address.Role == Role.Client || address.Name.Length == 0
        ? address.Name.Length == 0 ? "any node" : address.Name
        : $"{address.Name} {address.Role.ToString().ToLowerInvariant()}";

    private void Write(string mark, string who, string what) => output?.WriteLine(
        string.Create(CultureInfo.InvariantCulture, $"{(Schedule?.Now ?? 0) / 1000.0,12:F3} {mark,2} {who,-12} {what}"));

    private void Add(long kind, RoleAddress from, RoleAddress to)
    {
        Add(kind);
        _digest?.Add(from);
        _digest?.Add(to);
    }

    private void Add(long kind, long first = 0, long second = 0)
    {
        _digest?.Add(kind);
        _digest?.Add(Schedule?.Now ?? 0);
        _digest?.Add(first);
        _digest?.Add(second);
    }
}

using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Log;

namespace Akka.Consensus.Core.Tests.Traces;

/// <summary>The tables that a trace prints for state commands.</summary>
internal static class TraceStates
{
    /// <summary>The state of the given processes, one row each.</summary>
    public static IEnumerable<string> Processes(TraceWorld world, IEnumerable<Process> processes) => processes.Select(p => p switch
    {
        { IsUp: false } => $"{p.Name,-4}is down",
        ClientProcess => $"{p.Name,-4}{world.Client(p.Name).State}",
        _ => $"{p.Name,-4}{State(world.Voter(p.Name), world.Printer)}",
    });

    /// <summary>The state of an acceptor.</summary>
    public static string Memory(Acceptor acceptor) =>
        $"promised={TraceText.Of(acceptor.Promised)} accepted={TraceText.Of(acceptor.Accepted)} log={acceptor.Last} "
        + $"committed={acceptor.Committed}";

    private static string State(Voter voter, TracePrinter printer)
    {
        var acceptor = voter.AcceptorCore!;
        return $"{printer.LeaderStatusOf(voter.Proposer),-24}{Memory(acceptor)} applied={voter.LearnerCore!.Applied}{Snapshot(acceptor)}";
    }

    private static string Snapshot(Acceptor acceptor) => acceptor.Snapshot > LogIndex.Zero ? $" snapshot={acceptor.Snapshot}" : "";

    /// <summary>The logs of the given acceptors side by side. A star marks entries that the acceptor knows to be chosen.</summary>
    public static IEnumerable<string> Logs(IEnumerable<Voter> voters)
    {
        var columns = voters.Select(Column).ToList();
        var last = columns.Max(c => c.Count);
        for (var row = 0; row < last; row++)
        {
            var cells = columns.Select(c => (row < c.Count ? c[row] : "").PadRight(c.Max(cell => cell.Length) + 2));
            yield return (row == 0 ? "" : $"{row}").PadRight(4) + string.Concat(cells);
        }
    }

    /// <summary>The locks in a node's replica.</summary>
    public static IEnumerable<string> Locks(Voter voter)
    {
        var table = voter.LearnerCore!.Table;
        var rows = table.Locks.View(null, "").Select(l =>
        {
            var waiting = table.Locks.WaitingFor(l.Name).Select(w => $"{table.Find(w.Owner.Session)?.Client}");
            var line = l.Waiting == 0 ? "" : $", then {string.Join(", ", waiting)}";
            return $"{l.Name}: {table.Find(l.Holder.Session)?.Client}, token {l.Token}{line}";
        }).ToList();
        return rows.Count > 0 ? rows : ["no lock is held"];
    }

    /// <summary>The sessions in a node's replica.</summary>
    public static IEnumerable<string> Sessions(Voter voter)
    {
        var rows = voter.LearnerCore!.Table.Sessions.Select(s => $"s{s.Session} of {s.Client}").ToList();
        return rows.Count > 0 ? rows : ["no session is open"];
    }

    private static List<string> Column(Voter voter)
    {
        var acceptor = voter.AcceptorCore!;
        var cells = new List<string> { $"{voter.Id} ({TraceText.Of(acceptor.Accepted)})" };
        for (var index = new LogIndex(1); index <= acceptor.Last; index = index.Next)
            cells.Add(index <= acceptor.LogStart ? "dropped" : TraceText.Of(acceptor[index]) + (index <= acceptor.Committed ? " *" : ""));
        return cells;
    }
}

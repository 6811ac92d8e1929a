using System.Runtime.CompilerServices;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Driver;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Journal;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// How the actor shell treats its roles, their journals and external input: as in the product, or with a known bug in a mutant.
/// </summary>
internal class Shell
{
    /// <summary>The product's behaviour.</summary>
    public static Shell Correct { get; } = new();

    /// <summary>Whether a role ends when a write has failed.</summary>
    public virtual bool StopsWhenAWriteFails => true;

    /// <summary>Whether it accepts a message from outside the group that claims to come from inside.</summary>
    public virtual bool TrustsClaimedSender => false;

    /// <summary>Whether a core gets its reminders.</summary>
    public virtual bool Reminds => true;

    /// <summary>Whether the messages of another group are refused.</summary>
    public virtual bool ChecksStamps => true;

    // The simulator has no actor system, and serializing events needs none, so no constructor is called.
    internal static ConsensusSerializer Serializer { get; } =
        (ConsensusSerializer)RuntimeHelpers.GetUninitializedObject(typeof(ConsensusSerializer));

    /// <summary>Whether a journal is refused on reading, because its rows differ from what was written.</summary>
    internal virtual bool Refuses(string owner, IReadOnlyList<StoredRow> rows)
    {
        var read = new RowChain("the journal", owner, Serializer);
        try
        {
            for (var i = 0; i < rows.Count; i++)
                read.Read(rows[i], i + 1);
            return false;
        }
        catch (JournalException)
        {
            return true;
        }
    }

    /// <summary>How a role's effects are carried out.</summary>
    public virtual RoleDriver NewDriver(RoleHost host, IRole core, Backlog backlog, JournalSweeper sweeper) =>
        new(host.Address, core, host, backlog, sweeper);

    /// <summary>How rows are read back.</summary>
    public virtual JournalReplay NewReplay() => new();

    /// <summary>How rows are deleted.</summary>
    public virtual JournalSweeper NewSweeper(Action<long> deleteUpTo, int step) => new(deleteUpTo, step);
}

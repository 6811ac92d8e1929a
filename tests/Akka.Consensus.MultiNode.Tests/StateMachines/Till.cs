using System.Globalization;

namespace Akka.Consensus.MultiNode.Tests.StateMachines;

/// <summary>Adds amounts that are written in the current culture, and answers the sum in cents.</summary>
public sealed class Till() : ReplicatedStateMachine<long, string, long>(0)
{
    /// <inheritdoc/>
    protected override (long State, long Answer) Apply(long state, string command)
    {
        var sum = state + (long)(100 * decimal.Parse(command, CultureInfo.CurrentCulture));
        return (sum, sum);
    }
}

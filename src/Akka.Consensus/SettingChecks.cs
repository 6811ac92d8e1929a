using Akka.Configuration;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Sessions;
using static Akka.Consensus.SettingRanges;

namespace Akka.Consensus;

/// <summary>Refuses settings that do not fit each other, with a <see cref="ConsensusConfigurationException"/>.</summary>
internal static class SettingChecks
{
    private const int StandardFrame = 128_000;

    // The largest snapshot chunk that a node reads. Chunks are as large as batches.
    private const int MaxPiece = 1024 * 1024;

    // Room in a message for everything but the batch.
    private const int Headroom = 16 * 1024;

    public static void CheckValues(ConsensusSettings settings)
    {
        var (limits, client) = (settings.Limits, settings.Client);
        if (settings.Members.Append(settings.NodeId).FirstOrDefault(m => m.Value.Length > 0 && !m.IsSound) is { Value: { } id })
            throw new ConsensusConfigurationException($"The id '{id}' in akka.consensus.node-id or akka.consensus.members must have at "
                + $"most {NodeId.MaxLength} characters of valid UTF-16.");
        settings.Setup.Check();
        if (settings.Environment.Length > 0)
            CheckEnvironment(settings);
        if (settings.BootstrapNodes.FirstOrDefault(name => name.Any(c => c == NodeName.Separator || char.IsWhiteSpace(c))) is { } wrong)
        {
            throw new ConsensusConfigurationException($"akka.consensus.bootstrap-nodes contains '{wrong}', which is not the name of a "
                + "node. List the values of akka.consensus.name, such as [\"pod-0\", \"pod-1\", \"pod-2\"].");
        }

        if (settings.Members.Distinct().Count() != settings.Members.Length)
            throw new ConsensusConfigurationException("akka.consensus.members lists a node twice. Every voter needs a unique id.");
        if (limits.ElectionTimeout < settings.HeartbeatInterval * 3)
            throw new ConsensusConfigurationException("akka.consensus.election-timeout must be at least three times heartbeat-interval.");
        if (limits.MaxSendDelay < TimeSpan.Zero || limits.MaxSendDelay > TimeSpan.FromMilliseconds(100))
            throw new ConsensusConfigurationException("akka.consensus.max-send-delay must be from 0ms to 100ms.");
        if (limits.AutoReplaceAfter < limits.ElectionTimeout * 3)
            throw new ConsensusConfigurationException("akka.consensus.auto-replace-after must be at least three times election-timeout.");
        if (client.SessionTimeToLive < SessionTable.MinTimeToLive || client.SessionTimeToLive > SessionTable.MaxTimeToLive)
            throw new ConsensusConfigurationException("akka.consensus.client.session-ttl must be between 500ms and 1 day.");
        if (limits.TailEntries < 0)
            throw new ConsensusConfigurationException("akka.consensus.log-tail must not be negative.");
        if (client.MaxBackoff < client.MinBackoff)
            throw new ConsensusConfigurationException(
                "akka.consensus.client.max-backoff must not be shorter than akka.consensus.client.min-backoff.");
        if (client.ClockDrift is not (>= 0 and <= 0.25))
            throw new ConsensusConfigurationException("akka.consensus.client.clock-drift must be between 0 and 0.25.");
        foreach (var contact in settings.ContactPoints)
        {
            if (!Akka.Actor.Address.TryParse(contact, out var address) || !address.HasGlobalScope)
            {
                throw new ConsensusConfigurationException(
                    $"akka.consensus.client.contact-points contains '{contact}', which is not an address such as "
                    + "akka.tcp://consensus@127.0.0.1:4053.");
            }
        }
    }

    public static void CheckFrameSize(ConsensusSettings settings, Config system)
    {
        var frame = Math.Min(system.GetByteSize("akka.remote.dot-netty.tcp.maximum-frame-size", null) ?? StandardFrame, MaxPiece);
        if (frame < StandardFrame)
        {
            throw new ConsensusConfigurationException($"akka.remote.dot-netty.tcp.maximum-frame-size is {frame}b, but must be at least "
                + $"{StandardFrame}b (Akka's default). Otherwise the largest messages cannot be delivered.");
        }

        if (settings.Limits.MaxBatchBytes > frame - Headroom)
        {
            throw new ConsensusConfigurationException($"akka.consensus.max-batch-bytes must be at least {Headroom} bytes less than the "
                + $"maximum frame size of {frame} bytes. Otherwise a batch cannot be delivered.");
        }
    }

    /// <summary>For a group that gives out its ids and chooses its voters.</summary>
    public static void CheckManagedMembers(ConsensusSettings settings, string option, string mapRemedy)
    {
        if (!settings.Members.IsEmpty)
            throw new ConsensusConfigurationException("akka.consensus.members must be empty if akka.consensus.name is set. "
                + "Set akka.consensus.voters to the number of voters instead.");
        if (settings.Voters > Membership.MaxMembers / 2)
            throw new ConsensusConfigurationException($"akka.consensus.voters must be at most {Membership.MaxMembers / 2}.");
        if (settings.MaxVoters > Membership.MaxMembers / 2 || int.IsOddInteger(settings.MaxVoters - settings.Voters))
        {
            throw new ConsensusConfigurationException($"akka.consensus.max-voters must be at most {Membership.MaxMembers / 2}, and exceed "
                + $"akka.consensus.voters by an even number, because voters are added in pairs. Use {settings.Voters + 2}, for example.");
        }

        if (settings.FounderMaps.Names is [var map, ..])
        {
            throw new ConsensusConfigurationException($"akka.consensus.maps.{map} keeps its copies on a fixed list of voters, which nodes "
                + $"with {option} do not have. {mapRemedy}");
        }
    }

    private static void CheckEnvironment(ConsensusSettings settings)
    {
        if (settings.Environment.Length > 64 || !settings.Environment.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_'))
            throw new ConsensusConfigurationException($"{Section}environment must have at most 64 letters, digits, '-' and '_'.");
        if (!settings.IsOutside && !settings.IsForDevelopment)
            throw new ConsensusConfigurationException($"{Section}environment requires client.contact-points. Set those, or remove it.");
    }
}

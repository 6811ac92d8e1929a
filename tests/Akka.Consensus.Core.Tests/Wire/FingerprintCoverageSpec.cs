using System.Runtime.Serialization;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Migrations;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Serialization;
using Akka.Consensus.Simulation.Checks;
using Akka.Consensus.Simulation.Wire;
using Google.Protobuf;
using Xunit;
using Proto = Akka.Consensus.Serialization.Proto;

namespace Akka.Consensus.Core.Tests.Wire;

/// <summary>
/// Nodes and oracles compare logs by their fingerprints. If a command left a field out of its fingerprint, logs could differ unnoticed.
/// </summary>
public sealed class FingerprintCoverageSpec
{
    [Fact(DisplayName = "Commands that differ in any field should have different fingerprints")]
    public void Commands_that_differ_should_have_different_fingerprints()
    {
        var known = new Dictionary<Fingerprint, (ulong Content, string What)>();
        foreach (var (what, message) in Samples.Of(Proto.Command.Descriptor).SelectMany(Extremes.Of))
        {
            if (Read(message) is not { } command)
                continue;
            var (fingerprint, content) = (Fingerprint.Empty, ContentHash.Of(WithoutCaller(command)));
            command.AddTo(ref fingerprint);

            if (!known.TryAdd(fingerprint, (content, what)))
                Assert.True(known[fingerprint].Content == content, $"{what} has the fingerprint of {known[fingerprint].What}");
        }

        Assert.True(known.Count > 200, $"{known.Count} commands were compared");
    }

    /// <summary>An earlier release drops the caller from an entry, and must still get the same fingerprint.</summary>
    private static Command WithoutCaller(Command command) => command switch
    {
        SessionRequest { Body: Acquire acquire } request => request with { Body = acquire with { Caller = null } },
        Format1Entry old => new Format1Entry(WithoutCaller(old.Command)),
        _ => command,
    };

    private static Command? Read(Google.Protobuf.IMessage message)
    {
        try
        {
            return CommandMapping.FromProto([MessageCodec.Read(Proto.Command.Parser, message.ToByteArray())]).Single();
        }
        catch (SerializationException)
        {
            return null;
        }
    }
}

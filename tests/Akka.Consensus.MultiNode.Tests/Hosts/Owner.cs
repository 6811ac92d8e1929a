using System.Diagnostics;
using System.Globalization;
using Akka.Actor;
using Akka.Consensus.Cli.Lab.Demo;

namespace Akka.Consensus.MultiNode.Tests.Hosts;

/// <summary>
/// An actor that must run on only one node at a time. It appends its start and stop, with the token of its lease, to a file that all nodes
/// share. The demo's judge checks that file.
/// </summary>
internal sealed class Owner : UntypedActor
{
    private readonly string _path;
    private readonly string _host;
    private readonly long _token;

    public Owner(HostSettings settings, string resource, Func<long> token)
    {
        _path = Path.Combine(settings.Folder, resource);
        _host = settings.Name;
        _token = token();
    }

    protected override void PreStart() => Write(SharedFile.Entered);

    protected override void PostStop() => Write(SharedFile.Left);

    protected override void OnReceive(object message)
    {
        // the message only serves to start the actor
    }

    private void Write(string what)
    {
        using var file = new AppendOnlyFile(_path, isNew: false);
        var now = Stopwatch.GetTimestamp() * 1000 / Stopwatch.Frequency;
        file.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{what} {_host} {_token} {now}"));
    }
}

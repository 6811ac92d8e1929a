using System.Text.Json;
using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.DependencyInjection;
using Akka.Event;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>Starts the local ActorSystem of a simulated process. It has no thread and no real timer, so a crash just abandons it.</summary>
internal static class SimulatedActors
{
    /// <summary>The test's settings, with every dispatcher and the scheduler replaced.</summary>
    public static Config Configure(Config own)
    {
        Config[] sources = [own, Consensus.DefaultConfig(), ConfigurationFactory.Default()];
        var dispatchers = sources.Where(source => !source.IsEmpty).SelectMany(source => DispatchersIn(source.Root, path: []))
            .Select(path => $"{path}.type = \"{typeof(TurnDispatcher.Factory).AssemblyQualifiedName}\"");
        return ConfigurationFactory.ParseString($$"""
            akka {
              actor.provider = local
              scheduler.implementation = "{{typeof(VirtualScheduler).AssemblyQualifiedName}}"
              coordinated-shutdown { run-by-clr-shutdown-hook = off, exit-clr = off }
              loggers = []
              loglevel = WARNING
              stdout-loglevel = OFF
              log-dead-letters = off
            }
            {{string.Join('\n', dispatchers)}}
            """).WithFallback(own).WithFallback(Consensus.DefaultConfig());
    }

    /// <summary>Call this in the life's execution context, from which the scheduler takes it.</summary>
    public static ActorSystem Start(SimulationRun run, Life life)
    {
        var setup = BootstrapSetup.Create().WithConfig(run.Settings.Actors.Value).And(DependencyResolverSetup.Create(new Services(life)));
        var system = ActorSystem.Create("simulation", setup);
        var logger = new Logger(run, life.Process.Name);
        system.EventStream.Subscribe(logger, typeof(Warning));
        system.EventStream.Subscribe(logger, typeof(Error));
        system.RegisterExtension(new Given<ReplicatedLocks>(life.Clients.Locks));
        system.RegisterExtension(new Given<ReplicatedStateMachines>(life.Clients.StateMachines));
        system.RegisterExtension(new Given<ConsensusRegister>(life.Clients.Registers));
        return system;
    }

    /// <summary>A dispatcher without a type inherits that of the default one.</summary>
    private static IEnumerable<string> DispatchersIn(HoconValue value, string[] path)
    {
        // A substitution can make an object contain itself.
        const int MaxDepth = 8;
        if (!value.IsObject() || path.Length > MaxDepth)
            return [];
        var items = value.GetObject().Items;
        return items.GetValueOrDefault("type")?.GetString()?.EndsWith("Dispatcher", StringComparison.Ordinal) == true
            ? [string.Join('.', path)]
            : items.SelectMany(item => DispatchersIn(item.Value, [.. path, JsonSerializer.Serialize(item.Key)]));
    }

    private sealed class Given<T>(T extension) : ExtensionIdProvider<T>
        where T : IExtension
    {
        public override T CreateExtension(ExtendedActorSystem system) => extension;
    }

    /// <summary>The ActorSystem may be older than the host. Without a host, the services are the process's clients.</summary>
    private sealed class Services(Life life) : IKeyedServiceProvider
    {
        private IKeyedServiceProvider Current => (IKeyedServiceProvider)(life.Services ??= new ServiceCollection().AddLogging()
            .AddSimulatedConsensus(life.Process.Facade!).AddSingleton(life.Actors.Value).BuildServiceProvider());

        public object? GetService(Type serviceType) => Current.GetService(serviceType);

        public object? GetKeyedService(Type serviceType, object? serviceKey) => Current.GetKeyedService(serviceType, serviceKey);

        public object GetRequiredKeyedService(Type serviceType, object? serviceKey) =>
            Current.GetRequiredKeyedService(serviceType, serviceKey);
    }

    private sealed class Logger(SimulationRun run, string who) : MinimalLogger
    {
        protected override void Log(object message)
        {
            if (message is LogEvent line && run.Thread.Admits())
                run.Timeline.Logged(who, $"[{line.LogSource}] {line.Message}", line.Cause);
        }
    }
}
